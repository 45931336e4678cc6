/** Certificate authorities for tests, made with the openssl command. */
import { execFileSync } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import path from 'node:path'
import { temporaryFolder } from '../../support/folders'

export interface Identity {
  /** The leaf, and its issuers if the server is to send them. */
  readonly cert: string
  readonly key: string
  readonly fingerprint: string
}

const NEW_KEY = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes']

/** `keyId` lets an authority copy the key id of another, as it can copy its name. */
export function newAuthority(name: string, keyId = 'hash') {
  const folder = temporaryFolder()
  const read = (file: string): string => readFileSync(path.join(folder, file), 'utf8')
  function request(file: string, subject: string, days: number, ...more: string[]): Identity {
    const names = ['-subj', `/CN=${subject}`, '-keyout', `${file}.key`, '-out', `${file}.pem`]
    execFileSync('openssl', ['req', '-x509', '-days', String(days), ...NEW_KEY, ...names, ...more], {
      cwd: folder,
      stdio: 'pipe',
    })
    const cert = read(`${file}.pem`)
    return { cert, key: read(`${file}.key`), fingerprint: new X509Certificate(cert).fingerprint256 }
  }
  const own = request('ca', name, 365, '-addext', `subjectKeyIdentifier=${keyId}`)
  return {
    /** Its own, self-signed certificate. */
    own,
    issue({ hasChain = false, host = 'db.test', days = 90 } = {}): Identity {
      const extensions = ['basicConstraints=CA:FALSE', `subjectAltName=DNS:${host}`].flatMap((it) => ['-addext', it])
      const leaf = request('leaf', host, days, '-CA', 'ca.pem', '-CAkey', 'ca.key', ...extensions)
      return hasChain ? { ...leaf, cert: leaf.cert + own.cert } : leaf
    },
  }
}
