/**
 * The types that the Dynamo protocol shares with its driver: inputs and effects, client requests
 * and replies, peer messages, stored metadata, and the port to the row store. The package must not
 * know the protocol's logic, the store or any encoding. Read {@code RingInput} and {@code
 * RingEffect} first, and then {@code RingMessage}.
 */
package io.quorate.core.dynamo.api;
