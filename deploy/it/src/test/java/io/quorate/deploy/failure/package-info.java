/** Tests crashes, pauses, power cuts, disk failures, corruption and the loss of a quorum. */
package io.quorate.deploy.failure;
