/**
 * Writes the JSON of the web console, for adapters and network packages alike. This package knows
 * no other package of the server. Start at {@code JsonText}.
 */
package io.quorate.json;
