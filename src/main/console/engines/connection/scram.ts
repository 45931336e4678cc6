/** The client's side of SCRAM (RFC 5802 and 7677). The caller prepares the password as its engine does. */
import { createHash, createHmac, pbkdf2, randomBytes } from 'node:crypto'
import { promisify } from 'node:util'
import type { Login } from '#contract/engines'
import { t, TextError } from '#core/base'

const SCRAM_HASHES = { 'SCRAM-SHA-512': 'sha512', 'SCRAM-SHA-256': 'sha256', 'SCRAM-SHA-1': 'sha1' } as const
export type ScramMechanism = keyof typeof SCRAM_HASHES

/** Fewer would make the proof easy to crack, and more would let a server occupy the console. */
const ITERATIONS = { min: 4_096, max: 1_000_000 } as const

/** `exchange` sends a message and returns the server's next one. Throws unless the server knows the password too. */
export async function runScram(
  mechanism: ScramMechanism,
  { user, password }: Login,
  exchange: (message: string) => Promise<string>,
  nonce = randomBytes(24).toString('base64'),
): Promise<void> {
  const hash = SCRAM_HASHES[mechanism]
  const hmac = (key: Buffer, text: string): Buffer => createHmac(hash, key).update(text).digest()
  const first = `n=${user.replaceAll('=', '=3D').replaceAll(',', '=2C')},r=${nonce}`
  const challenge = await exchange(`n,,${first}`)
  const [, fullNonce = '', salt = '', count] = /^r=([^,]+),s=([^,]+),i=(\d+)/.exec(challenge) ?? []
  const iterations = Number(count)
  if (!fullNonce.startsWith(nonce) || !(iterations >= ITERATIONS.min && iterations <= ITERATIONS.max))
    throw new TextError(t`its SCRAM challenge is invalid`)
  const keyBytes = createHash(hash).digest().length
  const salted = await promisify(pbkdf2)(password, Buffer.from(salt, 'base64'), iterations, keyBytes, hash)
  const final = `c=biws,r=${fullNonce}`
  const transcript = `${first},${challenge},${final}`
  const clientKey = hmac(salted, 'Client Key')
  const signature = hmac(createHash(hash).update(clientKey).digest(), transcript)
  const proof = Buffer.from(clientKey.map((byte, at) => byte ^ signature.readUInt8(at)))
  const [verifier] = (await exchange(`${final},p=${proof.toString('base64')}`)).split(',')
  if (verifier !== `v=${hmac(hmac(salted, 'Server Key'), transcript).toString('base64')}`)
    throw new TextError(t`it did not prove that it knows the password`)
}
