/**
 * What `ssh` asks a person. It runs a script for each question (SSH_ASKPASS), which speaks to us over the standard
 * error that it has from `ssh`: a pair of sockets without a name, which nobody else can open. So an answer is in no
 * file, no argument and no environment.
 */
import type { Questions } from '../../connection'
import type { HostSettings } from '../../settings'

/**
 * `head` reads the answer, so that no shell variable holds it. It fails and is tried again where another program, such
 * as a ProxyCommand, has made the shared standard error non-blocking. A question to which nobody answers (`none`) is
 * only shown.
 */
export const ASK_SCRIPT = `#!/bin/sh
printf '\\n%s %s %s\\n%s\\n%s\\n' "$QUORATE_ASKS" "$PPID" "\${SSH_ASKPASS_PROMPT:-text}" "$1" "$QUORATE_ASKS" >&2
[ "$SSH_ASKPASS_PROMPT" = none ] || until head -n 1 <&2 2>/dev/null; do sleep 0.1; done
`

const TEXT_CHARACTERS_MAX = 4_000

export interface Asked {
  /** The process that asks: jump hosts have one of their own. */
  readonly process: string
  /** `none`: nothing is to be answered. */
  readonly kind: string
  readonly text: string
}

/** A server's words may be among the lines, so a question is known by a word that only the script has. */
export class QuestionFinder {
  private readonly mark: string
  private asked: { readonly process: string; readonly kind: string; readonly lines: string[] } | null = null

  constructor(mark: string) {
    this.mark = mark
  }

  /**
   * Returns a question with its last line, null where the line belongs to one, and the line itself where it does not.
   */
  take(line: string): Asked | string | null {
    if (this.asked === null) {
      const [mark, process = '', kind = ''] = line.split(' ')
      if (mark !== this.mark) return line
      this.asked = { process, kind, lines: [] }
      return null
    }
    if (line !== this.mark) {
      this.asked.lines.push(line)
      return null
    }
    const { process, kind, lines } = this.asked
    this.asked = null
    return { process, kind, text: lines.join('\n') }
  }
}

export interface AskOptions {
  readonly questions: Questions
  readonly settings: HostSettings
  /** Returns what is known of the host that `ssh` calls so; the host itself if none on the way is called so. */
  readonly find: (known: string) => HostSettings
  /** False: any question but one for a key may be a server's, which must not get the answer to another. */
  readonly marksServers: boolean
  /** Every new key is right: the user has said so beforehand. */
  readonly acceptNew: boolean
}

/** Returns the answer, or null if nobody gives one. */
export async function answerTo(
  text: string,
  isRepeated: boolean,
  { questions, settings, find, marksServers, acceptNew }: AskOptions,
): Promise<string | null> {
  const [, known] = /^The authenticity of host '(.+?)(?: \(.*\))?' can't be established/.exec(text) ?? []
  if (known !== undefined) {
    const [, type = '', fingerprint = ''] = /^(\S+) key fingerprint is (SHA256:[\w+/]+)/m.exec(text) ?? []
    const {
      name: host,
      user,
      address,
      port,
      via,
      userKnownHostsFiles: [file = ''],
    } = find(known)
    const mayTrust =
      acceptNew ||
      (await questions.newKey({
        host,
        user,
        address,
        port,
        via,
        type: type === 'ECDSA' ? 'ecdsa-sha2' : `ssh-${type.toLowerCase()}`,
        fingerprint,
        file,
      }))
    return mayTrust ? 'yes' : 'no'
  }
  const secret = (
    kind: 'password' | 'passphrase' | 'answer',
    about: string,
    host = settings.name,
  ): Promise<string | null> =>
    questions.secret({ kind, host, text: about.slice(0, TEXT_CHARACTERS_MAX), isVisible: false, isRepeated })
  if (!marksServers) return secret('answer', text)
  const [, keyFile] = /^Enter passphrase for (?:key )?'?(.+?)'?: ?$/.exec(text) ?? []
  if (keyFile !== undefined) return secret('passphrase', keyFile)
  if (text.startsWith('Enter PIN for ')) return secret('passphrase', text.replace(/: ?$/, ''))
  const [, user = '', place] = /^([^\s(]+)@(\S+)'s password: ?$/.exec(text) ?? []
  if (place === undefined) return secret('answer', text)
  const { name, address } = find(place)
  return secret('password', `${user}@${address}`, name)
}
