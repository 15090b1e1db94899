/**
 * Opens and checks a node's data directory, its journal and its stores. It also divides memory and
 * file descriptors among the groups. This package must not depend on the running node.
 *
 * <p>Start reading at {@code DataDirectory} for the files, and at {@code NodeStorage} for how a
 * starting node uses them.
 */
package io.quorate.boot.storage;
