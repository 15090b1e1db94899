/** Tests the release archive, shell completion, and starts that {@code kvd} must refuse. */
package io.quorate.deploy.install;
