package org.consulkv.login.server;

/// A request to begin a login in the browser.
///
/// @param clientNonce must be repeated to complete the login; may be empty
/// @param description of the token that the login creates
/// @param source the client's IP address
public record OidcRequest(
    String redirectUri, String clientNonce, String description, String source) {}
