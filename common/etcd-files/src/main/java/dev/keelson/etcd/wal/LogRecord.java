package dev.keelson.etcd.wal;

import com.google.protobuf.ByteString;

/** A record of the log, whose checksum was right. */
record LogRecord(int type, int crc, ByteString data) {
  /** The ids of the member and its cluster. */
  static final int METADATA = 1;

  static final int ENTRY = 2;

  /** Term, vote and commit index. */
  static final int STATE = 3;

  /** The checksum so far, with which each file begins. */
  static final int CRC = 4;

  static final int SNAPSHOT = 5;
}
