import { parseHostPatterns, type HostPatterns } from './names'

/** OpenSSH writes a few hundred characters; an RSA key of 16,384 bits takes 2,800. */
const LINE_CHARACTERS_MAX = 64 * 1024

/** A line of a known_hosts file. Its key is decoded only for the host that is looked up. */
export interface KnownHostsLine {
  readonly file: string
  /** One-based. */
  readonly line: number
  /**
   * `revoked`: the key is never accepted. `cert-authority`: the key signs host certificates. Null: a plain host key.
   */
  readonly marker: 'revoked' | 'cert-authority' | null
  readonly names: HostPatterns
  readonly algorithm: string
  readonly base64: string
}

/** Parses a known_hosts file. Skips what OpenSSH skips: comments, unknown markers and truncated lines. */
export function parseKnownHosts(text: string, file: string): KnownHostsLine[] {
  return text.split('\n').flatMap((content, index) => {
    if (content.length > LINE_CHARACTERS_MAX) return []
    const fields = content.trim().split(/[ \t]+/, 4)
    const marker = fields[0]?.startsWith('@') === true ? fields.shift()?.slice(1) : null
    const [names = '#', algorithm, base64] = fields
    if (names.startsWith('#') || algorithm === undefined || base64 === undefined) return []
    if (marker !== null && marker !== 'revoked' && marker !== 'cert-authority') return []
    return [{ file, line: index + 1, marker, names: parseHostPatterns(names), algorithm, base64 }]
  })
}
