/**
 * Quorate in a Spring Boot application: a client from {@code quorate.*}, and keys as properties.
 * Read {@link io.quorate.spring.QuorateAutoConfiguration} first. docs/users/spring.md is the
 * manual.
 */
package io.quorate.spring;
