/**
 * The commands that read, write and watch keys, and the file that keeps a session token between
 * commands. This package must not depend on other command packages.
 *
 * <p>Start reading at {@code KvCommand}, then {@code PutCommand}.
 */
package io.quorate.cli.kv;
