package org.consulkv.cli.command;

/// Sizes for people to read.
public final class ByteSize {
  private ByteSize() {}

  /// Formats a size in the largest unit that results in 1 or more, with up to one decimal.
  public static String format(long bytes) {
    String[] units = {"B", "KB", "MB", "GB", "TB"};
    int unit = 0;
    double amount = bytes;
    while (amount >= 1024 && unit < units.length - 1) {
      amount /= 1024;
      unit++;
    }
    long tenths = Math.round(amount * 10);
    return tenths / 10 + (tenths % 10 == 0 ? "" : "." + tenths % 10) + units[unit];
  }
}
