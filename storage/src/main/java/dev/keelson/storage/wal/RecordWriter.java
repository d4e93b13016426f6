package dev.keelson.storage.wal;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.Entry;
import dev.keelson.raft.HardState;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Appends chained records to one segment. See {@link RecordHeader} for {@code durableEnd}. */
final class RecordWriter {
  private final RecordCodec codec;
  private final SegmentOutput output;
  private int chain;

  /** Continues after a record, or a segment header, with this checksum. */
  RecordWriter(WalIdentity identity, long sequence, SegmentOutput output, int chain) {
    this.codec = new RecordCodec(identity, sequence);
    this.output = output;
    this.chain = chain;
  }

  /** The checksum of the last record. */
  int chain() {
    return chain;
  }

  void entry(Entry entry, long durableEnd) throws IOException {
    codec.begin(RecordType.ENTRY, entry.type().number(), entry.index(), entry.term());
    put(entry.payload(), durableEnd);
  }

  void hardState(HardState state, long durableEnd) throws IOException {
    codec.begin(RecordType.HARD_STATE, 0, state.commit(), state.term());
    put(Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(state.votedFor()).array()), durableEnd);
  }

  void seal(long nextSequence, long durableEnd) throws IOException {
    codec.begin(RecordType.SEAL, 0, nextSequence, 0);
    put(Bytes.EMPTY, durableEnd);
  }

  /** Writes the header that was begun in the codec, and its payload. */
  private void put(Bytes payload, long durableEnd) throws IOException {
    codec.payload(payload);
    chain = codec.end(output.end(), chain, durableEnd);
    output.put(codec.headerBytes(), 0, RecordHeader.BYTES);
    output.put(payload.backingArray(), payload.backingOffset(), payload.length());
    output.putZeros(RecordHeader.padding(payload.length()));
  }
}
