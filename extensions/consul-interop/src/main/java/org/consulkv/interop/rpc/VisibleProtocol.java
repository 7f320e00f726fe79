package org.consulkv.interop.rpc;

import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.ImmediateEventExecutor;
import org.consulkv.interop.takeover.ModeController;
import org.consulkv.rpc.ForeignConnection;
import org.consulkv.rpc.ForeignProtocol;

/// Keeps connections in Consul's protocol only while this server is visible. A tag is not enough:
/// an agent keeps using a server whose tags have changed.
///
/// Threading: thread-safe.
final class VisibleProtocol implements ForeignProtocol {
  private final ForeignProtocol protocol;
  private final ModeController modeController;
  private final ChannelGroup open = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);

  VisibleProtocol(ForeignProtocol protocol, ModeController modeController) {
    this.protocol = protocol;
    this.modeController = modeController;
    modeController.onHidden(() -> {
      for (Channel channel : open) {
        var _ = channel.close();
      }
    });
  }

  @Override
  public boolean accept(int firstByte, ForeignConnection connection) {
    // Added before the check, so that a concurrent change closes it.
    open.add(connection.pipeline().channel());
    return modeController.isVisible() && protocol.accept(firstByte, connection);
  }
}
