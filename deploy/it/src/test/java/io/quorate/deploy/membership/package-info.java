/** Tests membership changes, rolling restarts, and the placement of groups and rings. */
package io.quorate.deploy.membership;
