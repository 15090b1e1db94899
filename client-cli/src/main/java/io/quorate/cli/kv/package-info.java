/**
 * The commands that read, write and watch keys, and the session file. This package must not know
 * other commands.
 *
 * <p>Start reading at {@code KvCommand}, then {@code PutCommand}.
 */
package io.quorate.cli.kv;
