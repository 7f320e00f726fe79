package org.consulkv.node.acl;

import java.util.Optional;
import org.consulkv.node.acl.AclCalls.Resolution;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.UnusableStateException;
import org.consulkv.server.engine.error.UnverifiedTokenException;
import org.consulkv.server.engine.gateway.ServerTokens;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.jspecify.annotations.Nullable;

/// Answers the [RemoteTokens] of client agents, with the permissions that the leader knows.
public record TokenRpcHandler(ServerTokens tokens) {
  public void addTo(RpcMethods methods) {
    methods.on(
        AclCalls.RESOLVE.name(),
        request -> {
          String secret = AclCalls.RESOLVE.decodeRequest(request).secret();
          return tokens
              .catchUp(secret)
              .handle((_, failure) -> AclCalls.RESOLVE.encodeResponse(answer(secret, failure)));
        });
  }

  private Resolution answer(String secret, @Nullable Throwable failure) {
    if (failure != null) {
      throw new RpcException(Reason.NO_LEADER, String.valueOf(failure.getMessage()), failure);
    }
    try {
      ResolvedToken token = tokens.resolve(secret);
      return new Resolution(
          Optional.of(AclMessages.permissions(token.authorizer())),
          token.accessor(),
          tokens.lifeLeft(token).map(left -> Math.max(1, left.toMillis())).orElse(0L));
    } catch (UnusableStateException | UnverifiedTokenException e) {
      throw new RpcException(Reason.NO_LEADER, String.valueOf(e.getMessage()), e);
    } catch (ApiException e) {
      // A policy that cannot be read may be one that denies.
      return e.kind() == ErrorKind.FORBIDDEN
          ? new Resolution(Optional.empty(), "", 0)
          : new Resolution(Optional.of(AclMessages.permissions(AclMessages.ALLOWS_NOTHING)), "", 0);
    }
  }
}
