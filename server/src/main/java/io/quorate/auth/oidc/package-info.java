/**
 * Single sign-on: fetches the keys of an OpenID Connect provider, verifies its tokens, and maps
 * their claims to roles. It knows nothing of calls or of the event loop. Start with {@link
 * io.quorate.auth.oidc.JwtVerifier}.
 */
package io.quorate.auth.oidc;
