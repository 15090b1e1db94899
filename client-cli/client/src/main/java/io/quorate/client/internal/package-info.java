/**
 * The parts of the client that need none of its public types. This package and those below it are
 * not API, and may change in any release. They must not know {@code io.quorate.client}, which
 * depends on them. Imports go from {@code route} to {@code call} to {@code net} to {@code loop}.
 * {@code Log} is the logger of the whole client.
 */
package io.quorate.client.internal;
