/** Tests backup, restore, export and import. */
package io.quorate.deploy.backup;
