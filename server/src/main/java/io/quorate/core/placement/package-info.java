/**
 * Which nodes get the copies of a keyspace. This package must not know what a copy is. Start
 * reading at {@link io.quorate.core.placement.Placement}.
 */
package io.quorate.core.placement;
