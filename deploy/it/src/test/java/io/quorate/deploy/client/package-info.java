/** Tests the Java client and the test kit: routing, forwarding, compatibility and examples. */
package io.quorate.deploy.client;
