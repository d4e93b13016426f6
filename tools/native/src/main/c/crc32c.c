/* CRC-32C with the instruction of SSE 4.2. GraalVM compiles the JDK's table lookups instead. */
#include <nmmintrin.h>
#include <stdint.h>
#include <string.h>

uint32_t keelson_crc32c(uint32_t crc, const uint8_t *bytes, int length) {
  uint64_t wide = crc;
  for (; length >= 8; bytes += 8, length -= 8) {
    uint64_t word;
    memcpy(&word, bytes, 8);
    wide = _mm_crc32_u64(wide, word);
  }
  for (crc = (uint32_t)wide; length > 0; bytes++, length--) {
    crc = _mm_crc32_u8(crc, *bytes);
  }
  return crc;
}
