/** Tests upgrades, downgrades, and data that earlier releases wrote. */
package io.quorate.deploy.upgrade;
