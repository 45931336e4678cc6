/**
 * Lists all keys of an SSH agent. The ssh2 package omits those that it does not support: certificates and security
 * keys.
 */
import { connect } from 'node:net'
import { fieldsOf } from '../known-hosts'
import { SSH_LIMITS } from '../limits'

export interface AgentKey {
  readonly publicKey: Buffer
  readonly comment: string
}

/** Messages are length-prefixed (draft-ietf-sshm-ssh-agent, section 3). */
const REQUEST_IDENTITIES = Buffer.from([0, 0, 0, 1, 11])
const IDENTITIES_ANSWER = 12
const HEADER_BYTES = 5
/** The keys follow the key count. */
const KEYS_OFFSET = HEADER_BYTES + 4

/** Returns the agent's keys, or none if it does not respond. */
export function listAgentKeys(socketFile: string): Promise<readonly AgentKey[]> {
  return new Promise((resolve) => {
    const socket = connect(socketFile, () => void socket.write(REQUEST_IDENTITIES))
    let response: Buffer = Buffer.alloc(0)
    const timer = setTimeout(() => socket.destroy(), SSH_LIMITS.loginTimeoutMs)
    const isComplete = (): boolean => response.length >= HEADER_BYTES && response.length >= 4 + response.readUInt32BE(0)
    socket.on('data', (data: Buffer) => {
      response = Buffer.concat([response, data])
      if (isComplete() || response.length > SSH_LIMITS.agentBytesMax) socket.destroy()
    })
    socket
      .on('error', () => undefined)
      .once('close', () => {
        clearTimeout(timer)
        resolve(
          isComplete() && response[4] === IDENTITIES_ANSWER
            ? pairsOf(fieldsOf(response.subarray(KEYS_OFFSET)) ?? [])
            : [],
        )
      })
  })
}

const pairsOf = (fields: readonly Buffer[]): readonly AgentKey[] =>
  fields.flatMap((publicKey, index) =>
    index % 2 === 0 ? [{ publicKey, comment: fields[index + 1]?.toString('utf8') ?? '' }] : [],
  )
