import { expect, it } from 'vitest'
import { measureHandshake, measureHandshakes } from '.'

it('reads the sizes of the key shares from real handshakes', async () => {
  // FIPS 203: ML-KEM-768 has keys of 1,184 bytes and ciphertexts of 1,088. X25519 adds 32 to each.
  expect(await measureHandshakes()).toMatchObject([
    { group: 'X25519', state: 'done', client: { keyShareBytes: 32 }, server: { keyShareBytes: 32 } },
    { group: 'X25519MLKEM768', state: 'done', client: { keyShareBytes: 1_216 }, server: { keyShareBytes: 1_120 } },
  ])
})

it('says so if the runtime lacks a group', async () => {
  expect(await measureHandshake('X25519MLKEM9')).toEqual({ group: 'X25519MLKEM9', state: 'unsupported' })
})
