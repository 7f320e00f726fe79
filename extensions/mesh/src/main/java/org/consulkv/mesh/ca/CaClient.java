package org.consulkv.mesh.ca;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.connect.ServiceCa;

/// The calls to the certificate authority of a datacenter.
///
/// Threading: implementations are thread-safe and do not block.
public interface CaClient {
  /// Returns the public part of the authority and its rate limit. Creates it if there is none.
  ///
  /// @param index waits for a limited time until there is a later version; 0 not to wait
  CompletableFuture<ServiceCa> roots(long index);

  /// @param token needs `service:write`
  /// @param publicKey an elliptic curve key in X.509 encoding
  CompletableFuture<Signed> signLeaf(String token, String service, Bytes publicKey);

  /// @param token needs `operator:write`
  /// @param keyType `ec` or `rsa`
  CompletableFuture<Signed> signIntermediate(String token, String keyType, Bytes publicKey);

  /// @param chain the new certificate and the intermediates that lead to a root, in PEM
  /// @param uri its SPIFFE id
  /// @param signerId the fingerprint of the certificate that signed it
  /// @param caIndex the authority's ModifyIndex at that time
  record Signed(List<String> chain, String uri, String signerId, long caIndex) {
    public Signed {
      if (chain.isEmpty()) {
        throw new IllegalArgumentException("malformed certificate message");
      }
      chain = List.copyOf(chain);
    }
  }
}
