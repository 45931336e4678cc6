/**
 * What an agent holds, of every kind. The package ssh2 leaves out the keys that it does not know: certificates and
 * security keys.
 */
import { connect } from 'node:net'
import { fieldsOf } from '../known-hosts'
import { SSH_LIMITS } from '../limits'

export interface HeldKey {
  readonly publicKey: Buffer
  readonly comment: string
}

/** Messages have their length in front (draft-ietf-sshm-ssh-agent, section 3). */
const LIST_KEYS = Buffer.from([0, 0, 0, 1, 11])
const KEYS = 12
const HEAD_BYTES = 5
/** Behind the number of keys. */
const KEYS_AT = HEAD_BYTES + 4

/** An agent that does not answer has no keys for us. */
export function heldKeys(socketFile: string): Promise<readonly HeldKey[]> {
  return new Promise((resolve) => {
    const socket = connect(socketFile, () => void socket.write(LIST_KEYS))
    let answer: Buffer = Buffer.alloc(0)
    const timer = setTimeout(() => socket.destroy(), SSH_LIMITS.loginTimeoutMs)
    const isWhole = (): boolean => answer.length >= HEAD_BYTES && answer.length >= 4 + answer.readUInt32BE(0)
    socket.on('data', (data) => {
      answer = Buffer.concat([answer, data])
      if (isWhole() || answer.length > SSH_LIMITS.agentBytesMax) socket.destroy()
    })
    socket
      .on('error', () => undefined)
      .once('close', () => {
        clearTimeout(timer)
        resolve(isWhole() && answer[4] === KEYS ? pairsOf(fieldsOf(answer.subarray(KEYS_AT)) ?? []) : [])
      })
  })
}

const pairsOf = (fields: readonly Buffer[]): readonly HeldKey[] =>
  fields.flatMap((publicKey, index) =>
    index % 2 === 0 ? [{ publicKey, comment: fields[index + 1]?.toString('utf8') ?? '' }] : [],
  )
