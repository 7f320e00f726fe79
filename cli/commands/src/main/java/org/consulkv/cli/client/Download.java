package org.consulkv.cli.client;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import org.consulkv.base.file.TemporaryFile;
import org.consulkv.protocol.http.Response;
import org.jspecify.annotations.Nullable;

/// Receives the body of a success at once, a long one into a temporary file. A command that prints
/// a list needs this: its output can block for any time, and the agent disconnects a client that
/// stops reading.
///
/// Threading: as [Response].
public final class Download implements Response.Source {
  private static final int MEMORY_BYTES = 1 << 20;

  private final Response origin;
  private volatile @Nullable FileChannel file;

  private Download(Response origin) {
    this.origin = origin;
  }

  public static Response of(Response response) {
    if (response.status() != 200) {
      return response;
    }
    var download = new Download(response);
    try {
      byte[] start = response.body().readNBytes(MEMORY_BYTES);
      InputStream rest =
          start.length < MEMORY_BYTES ? InputStream.nullInputStream() : download.rest();
      return response.withBody(
          new SequenceInputStream(new ByteArrayInputStream(start), rest), download);
    } catch (IOException e) {
      download.close();
      throw Response.readError(e);
    }
  }

  private InputStream rest() throws IOException {
    FileChannel copy;
    try {
      copy = TemporaryFile.open();
    } catch (IOException _) {
      return origin.body(); // as in a read-only container; this works unless the output blocks
    }
    file = copy;
    origin.body().transferTo(Channels.newOutputStream(copy));
    return Channels.newInputStream(copy.position(0));
  }

  @Override
  public void close() {
    origin.close();
    FileChannel copy = file;
    if (copy != null) {
      try {
        copy.close();
      } catch (IOException e) {
        throw Response.readError(e);
      }
    }
  }
}
