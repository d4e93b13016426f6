/* CRC-32C with the instruction of SSE 4.2. GraalVM compiles the JDK's table lookups instead. */
#include <nmmintrin.h>
#include <stdint.h>
#include <string.h>

/* An instruction takes three cycles, but one can start in each. So three lanes are summed at once. */
enum { LANE_BYTES = 512 };

/* For each byte of a CRC, what it becomes after a lane of zeros. */
static uint32_t after_zeros[4][256];

/* Appends one zero bit. */
static uint32_t times_x(uint32_t crc) { return crc >> 1 ^ (crc & 1 ? 0x82f63b78 : 0); }

/* Runs before the runtime has checked the processor, so it must not use SSE 4.2. */
__attribute__((constructor)) static void fill_table(void) {
  uint32_t crc = 1u << 31;
  for (int bit = 0; bit < 8 * LANE_BYTES; bit++) crc = times_x(crc);
  uint32_t of_bit[32];
  for (int bit = 31; bit >= 0; bit--, crc = times_x(crc)) of_bit[bit] = crc;
  for (int bit = 0; bit < 32; bit++) {
    uint32_t *row = after_zeros[bit / 8], highest = 1u << bit % 8;
    for (uint32_t lower = 0; lower < highest; lower++) row[highest | lower] = row[lower] ^ of_bit[bit];
  }
}

static uint32_t skip_lane(uint32_t crc) {
  return after_zeros[0][crc & 0xff] ^ after_zeros[1][crc >> 8 & 0xff] ^ after_zeros[2][crc >> 16 & 0xff] ^
         after_zeros[3][crc >> 24];
}

static uint64_t add_word(uint64_t crc, const uint8_t *bytes) {
  uint64_t word;
  memcpy(&word, bytes, 8);
  return _mm_crc32_u64(crc, word);
}

uint32_t keelson_crc32c(uint32_t crc, const uint8_t *bytes, int length) {
  uint64_t wide = crc;
  for (; length >= 3 * LANE_BYTES; bytes += 3 * LANE_BYTES, length -= 3 * LANE_BYTES) {
    uint64_t second = 0, third = 0;
    for (int at = 0; at < LANE_BYTES; at += 8) {
      wide = add_word(wide, bytes + at);
      second = add_word(second, bytes + LANE_BYTES + at);
      third = add_word(third, bytes + 2 * LANE_BYTES + at);
    }
    wide = skip_lane(skip_lane(wide) ^ second) ^ third;
  }
  for (; length >= 8; bytes += 8, length -= 8) wide = add_word(wide, bytes);
  for (crc = (uint32_t)wide; length > 0; bytes++, length--) crc = _mm_crc32_u8(crc, *bytes);
  return crc;
}
