package org.consulkv.node.connect;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.node.router.Router;
import org.consulkv.ports.Bytes;
import org.consulkv.server.connect.CaClient;
import org.consulkv.server.connect.CaClient.Signed;
import org.consulkv.state.connect.ServiceCa;

/// Calls a [CaRpcHandler].
///
/// @param sender delivers a call to a server
record CaRpcClient(Function<RoutedCall, CompletableFuture<Bytes>> sender, Router router)
    implements CaClient {
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Override
  public CompletableFuture<ServiceCa> roots(long index) {
    return call(CaMessages.ROOTS, CaMessages.Request.forRoots(index)).thenApply(CaMessages::roots);
  }

  @Override
  public CompletableFuture<Signed> signLeaf(String token, String service, Bytes publicKey) {
    return call(CaMessages.SIGN_LEAF, CaMessages.Request.toSign(token, service, publicKey))
        .thenApply(CaMessages::signed);
  }

  @Override
  public CompletableFuture<Signed> signIntermediate(String token, String keyType, Bytes publicKey) {
    return call(CaMessages.SIGN_INTERMEDIATE, CaMessages.Request.toSign(token, keyType, publicKey))
        .thenApply(CaMessages::signed);
  }

  private CompletableFuture<Bytes> call(String method, CaMessages.Request request) {
    Duration timeout = request.index() == 0 ? TIMEOUT : TIMEOUT.plus(CaRpcHandler.MAX_WAIT);
    return sender.apply(new RoutedCall(method, request.encode(), true, timeout, router.nanos()));
  }
}
