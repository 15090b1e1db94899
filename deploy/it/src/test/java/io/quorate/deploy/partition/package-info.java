/** Keyspaces that are spread over several groups. */
package io.quorate.deploy.partition;
