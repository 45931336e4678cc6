/** Parses private key files in the formats that `ssh` reads. */
import { createPrivateKey } from 'node:crypto'
import ssh2, { type ParsedKey } from 'ssh2'

/**
 * `locked`: the passphrase is missing or wrong. `foreign`: a private key that only the system's `ssh` may be able to
 * use.
 */
export type KeyProblem = 'locked' | 'foreign' | 'no-key'

/** The traditional PEM encodings that ssh2 reads, by key type. */
const PEM_TYPES: Readonly<Record<string, 'pkcs1' | 'sec1'>> = { rsa: 'pkcs1', ec: 'sec1' }

export function readPrivateKey(content: Buffer, passphrase?: string): ParsedKey | KeyProblem {
  const text = content.toString('latin1')
  if (/^-----BEGIN (ENCRYPTED )?PRIVATE KEY-----/m.test(text)) return fromPkcs8(text, passphrase)
  const key = ssh2.utils.parseKey(content, passphrase)
  if (!(key instanceof Error)) return key
  // ssh2 supports this cipher only for connections, not for key files.
  if (Buffer.from(text.replace(/^-.*$/gm, ''), 'base64').includes('chacha20-poly1305@')) return 'foreign'
  if (passphrase !== undefined || key.message.includes('passphrase')) return 'locked'
  return text.includes('PRIVATE KEY-----') ? 'foreign' : 'no-key'
}

/** Converts a PKCS#8 key, which ssh2 cannot read. */
function fromPkcs8(text: string, passphrase = ''): ParsedKey | KeyProblem {
  try {
    const key = createPrivateKey({ key: text, passphrase })
    const type = PEM_TYPES[key.asymmetricKeyType ?? '']
    const converted = type === undefined ? null : ssh2.utils.parseKey(key.export({ type, format: 'pem' }))
    return converted === null || converted instanceof Error ? 'foreign' : converted
  } catch {
    return text.includes('BEGIN ENCRYPTED') ? 'locked' : 'no-key'
  }
}
