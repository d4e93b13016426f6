/* The two loops of AES-GCM with AES-NI and CLMUL. GraalVM uses those only if every target CPU has them. */
#include <cpuid.h>
#include <immintrin.h>
#include <stdint.h>

enum { MAX_ROUNDS = 14 };

int keelson_has_aes_gcm(void) {
  unsigned a, b, c, d;
  return __get_cpuid(1, &a, &b, &c, &d) && (c & bit_AES) && (c & bit_PCLMUL);
}

static __m128i reversed(__m128i block) {
  return _mm_shuffle_epi8(block, _mm_set_epi8(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15));
}

/* The JDK keeps the round keys as big-endian words. The counter has 128 bits, and is big-endian too. */
__attribute__((target("aes"))) void keelson_aes_ctr(const __m128i_u *round_keys, int rounds, __m128i_u *counter,
                                                    const __m128i_u *in, __m128i_u *out, int blocks) {
  __m128i keys[MAX_ROUNDS + 1];
  for (int round = 0; round <= rounds; round++) keys[round] = _mm_shuffle_epi32(reversed(round_keys[round]), 0x1b);
  uint64_t low = reversed(*counter)[0], high = reversed(*counter)[1];
  for (int i = 0; i < blocks; i++) {
    __m128i block = reversed(_mm_set_epi64x(high, low)) ^ keys[0];
    for (int round = 1; round < rounds; round++) block = _mm_aesenc_si128(block, keys[round]);
    out[i] = in[i] ^ _mm_aesenclast_si128(block, keys[rounds]);
    high += ++low == 0;
  }
  *counter = reversed(_mm_set_epi64x(high, low));
}

/* Computes GHASH through POLYVAL (RFC 8452, appendix A). The state and the key start with their high halves. */
__attribute__((target("pclmul"))) void keelson_ghash(uint64_t *state, const uint64_t *key, const __m128i_u *in,
                                                     int blocks) {
  const __m128i modulus = _mm_set_epi64x(0xc200000000000000, 1);
  const __m128i key_times_x =
      _mm_set_epi64x(key[0] << 1 | key[1] >> 63, key[1] << 1) ^ (modulus & _mm_set1_epi64x(-(key[0] >> 63)));
  __m128i sum = _mm_set_epi64x(state[0], state[1]);
  for (int i = 0; i < blocks; i++) {
    sum ^= reversed(in[i]);
    __m128i middle = _mm_clmulepi64_si128(sum, key_times_x, 0x01) ^ _mm_clmulepi64_si128(sum, key_times_x, 0x10);
    __m128i low = _mm_clmulepi64_si128(sum, key_times_x, 0x00) ^ _mm_slli_si128(middle, 8);
    __m128i high = _mm_clmulepi64_si128(sum, key_times_x, 0x11) ^ _mm_srli_si128(middle, 8);
    for (int half = 0; half < 2; half++) low = _mm_shuffle_epi32(low, 0x4e) ^ _mm_clmulepi64_si128(low, modulus, 0x10);
    sum = high ^ low;
  }
  state[0] = sum[1];
  state[1] = sum[0];
}
