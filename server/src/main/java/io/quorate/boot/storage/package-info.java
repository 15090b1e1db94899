/**
 * Opens and checks a node's data directory, its journal and its stores. It also divides memory and
 * file descriptors among the groups. It must not know the running node.
 *
 * <p>Start at {@code DataDirectory} for the files, and at {@code NodeStorage} for what a start does
 * with them.
 */
package io.quorate.boot.storage;
