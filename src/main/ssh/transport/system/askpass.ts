/**
 * Handles the prompts of `ssh`. For each prompt it runs a script (SSH_ASKPASS), which communicates with this process
 * over the standard error inherited from `ssh`: an anonymous socket pair that no other process can open. So a response
 * never appears in a file, an argument or the environment.
 */
import type { Prompter } from '../../connection'
import type { HostSettings } from '../../settings'

/**
 * `head` reads the response, so that no shell variable holds it. It is retried, because it fails if another program,
 * such as a ProxyCommand, has made the shared standard error non-blocking. A prompt that expects no response (`none`)
 * is only shown.
 */
export const ASKPASS_SCRIPT = `#!/bin/sh
printf '\\n%s %s %s\\n%s\\n%s\\n' "$QUORATE_ASKS" "$PPID" "\${SSH_ASKPASS_PROMPT:-text}" "$1" "$QUORATE_ASKS" >&2
[ "$SSH_ASKPASS_PROMPT" = none ] || until head -n 1 <&2 2>/dev/null; do sleep 0.1; done
`

const TEXT_CHARACTERS_MAX = 4_000

export interface AskpassPrompt {
  /** PID of the prompting process. Each jump host has its own. */
  readonly process: string
  /** `none` if no response is expected. */
  readonly kind: string
  readonly text: string
}

/**
 * Extracts prompts from standard error. Text from the server may be mixed in, so prompts are delimited by a marker that
 * only the script knows.
 */
export class AskpassParser {
  private readonly mark: string
  private current: { readonly process: string; readonly kind: string; readonly lines: string[] } | null = null

  constructor(mark: string) {
    this.mark = mark
  }

  /**
   * Returns the prompt at its last line, null for its other lines, and the line itself if it is not part of a prompt.
   */
  parseLine(line: string): AskpassPrompt | string | null {
    if (this.current === null) {
      const [mark, process = '', kind = ''] = line.split(' ')
      if (mark !== this.mark) return line
      this.current = { process, kind, lines: [] }
      return null
    }
    if (line !== this.mark) {
      this.current.lines.push(line)
      return null
    }
    const { process, kind, lines } = this.current
    this.current = null
    return { process, kind, text: lines.join('\n') }
  }
}

export interface AskpassOptions {
  readonly questions: Prompter
  readonly settings: HostSettings
  /**
   * Returns the settings of the host that `ssh` refers to by this name, or those of the target if no host on the route
   * matches.
   */
  readonly find: (known: string) => HostSettings
  /**
   * Whether `ssh` labels server prompts. If not, any prompt except a host key prompt may come from a server, which must
   * not receive the response to another prompt.
   */
  readonly marksServers: boolean
  /** Accepts every unknown host key, as the user has requested in advance. */
  readonly acceptNew: boolean
}

/** Returns the user's response, or null if there is none. */
export async function respondToPrompt(
  text: string,
  isRepeated: boolean,
  { questions, settings, find, marksServers, acceptNew }: AskpassOptions,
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
    promptText: string,
    host = settings.name,
  ): Promise<string | null> =>
    questions.secret({ kind, host, text: promptText.slice(0, TEXT_CHARACTERS_MAX), isVisible: false, isRepeated })
  if (!marksServers) return secret('answer', text)
  const [, keyFile] = /^Enter passphrase for (?:key )?'?(.+?)'?: ?$/.exec(text) ?? []
  if (keyFile !== undefined) return secret('passphrase', keyFile)
  if (text.startsWith('Enter PIN for ')) return secret('passphrase', text.replace(/: ?$/, ''))
  const [, user = '', passwordHost] = /^([^\s(]+)@(\S+)'s password: ?$/.exec(text) ?? []
  if (passwordHost === undefined) return secret('answer', text)
  const { name, address } = find(passwordHost)
  return secret('password', `${user}@${address}`, name)
}
