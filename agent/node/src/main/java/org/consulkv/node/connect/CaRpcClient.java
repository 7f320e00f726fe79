package org.consulkv.node.connect;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.node.connect.CaCalls.CaRequest;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.node.router.Router;
import org.consulkv.server.mesh.ca.CaClient;
import org.consulkv.server.mesh.ca.CaClient.Signed;
import org.consulkv.state.codec.CallMethod;
import org.consulkv.state.connect.ServiceCa;

/// Calls a [CaRpcHandler].
///
/// @param sender delivers a call to a server
record CaRpcClient(Function<RoutedCall, CompletableFuture<Bytes>> sender, Router router)
    implements CaClient {
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Override
  public CompletableFuture<ServiceCa> roots(long index) {
    return call(CaCalls.ROOTS, new CaRequest("", "", Bytes.EMPTY, index, false));
  }

  @Override
  public CompletableFuture<Signed> signLeaf(String token, String service, Bytes publicKey) {
    return call(CaCalls.SIGN_LEAF, new CaRequest(token, service, publicKey, 0, false))
        .thenApply(CaMessages::signed);
  }

  @Override
  public CompletableFuture<Signed> signIntermediate(String token, String keyType, Bytes publicKey) {
    return call(CaCalls.SIGN_INTERMEDIATE, new CaRequest(token, keyType, publicKey, 0, false))
        .thenApply(CaMessages::signed);
  }

  private <R> CompletableFuture<R> call(CallMethod<CaRequest, R> method, CaRequest request) {
    Duration timeout = request.index() == 0 ? TIMEOUT : TIMEOUT.plus(CaRpcHandler.MAX_WAIT);
    return sender
        .apply(
            new RoutedCall(
                method.name(), method.encodeRequest(request), true, timeout, router.nanos()))
        .thenApply(method::decodeResponse);
  }
}
