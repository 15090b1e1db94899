/** Tests the web console, metrics, alerts and health checks. */
package io.quorate.deploy.monitoring;
