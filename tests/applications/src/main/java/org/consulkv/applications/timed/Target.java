package org.consulkv.applications.timed;

import java.net.URI;
import java.nio.file.Path;

/// The server of a caller. The authority and the secret count only with TLS.
record Target(URI url, Path authority, String secret) {
  boolean isSecure() {
    return url.getScheme().equals("https");
  }
}
