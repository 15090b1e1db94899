/**
 * Tests the image and clusters made of it. They run where a Docker engine answers; elsewhere a line
 * in capitals says that they did not.
 *
 * <p>Everything that they make has a name with this process's id, so two builds can run at once,
 * and they remove it by that name. Start reading at {@link io.quorate.deploy.container.Image}.
 */
package io.quorate.deploy.container;
