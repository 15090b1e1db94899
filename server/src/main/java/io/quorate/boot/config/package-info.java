/**
 * Reads the settings of {@code kvd} from flags, environment variables and a config file. It must
 * not know the data directory or the running node.
 *
 * <p>{@code Setting} lists the settings, {@code KvdCommandLine} reads them, and {@code KvdConfig}
 * is the validated result.
 */
package io.quorate.boot.config;
