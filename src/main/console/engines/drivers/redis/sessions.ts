/** The clients of a server. Redis has no locks, so no client is another's blocker. */
import type { SessionVerb } from '#contract/sessions'
import { t, TextError } from '#core/base'
import { SESSIONS_MAX, type EngineSessions, type RawSession } from '../../sessions/driver'
import { BLOCKING_READ, connectionKind } from './client-list'
import { ErrorReply } from './connection'
import { numericField, parseFields, parseString, type Fields } from './fields'
import type { Command, RedisControl } from './operations/control'

function sessionOf(client: Fields, info: Fields): RawSession {
  const [id = '', flags = '', name = '', command = '', address = ''] = ['id', 'flags', 'name', 'cmd', 'addr'].map(
    (key) => client.get(key),
  )
  const [isBlocked, idleSeconds] = [flags.includes('b'), numericField(client, 'idle', 0)]
  const isWaiting = isBlocked && !BLOCKING_READ.test(command)
  return {
    id,
    identity: `${info.get('run_id')} ${address}`,
    statementId: numericField(info, 'uptime_in_seconds', 0) - idleSeconds,
    kind: connectionKind(flags, name, command),
    state: isWaiting ? 'waiting' : isBlocked ? 'active' : flags.includes('x') ? 'idle-in-transaction' : 'idle',
    user: client.get('user'),
    application: name || client.get('lib-name'),
    client: address.replace(/:\d+$/, ''),
    database: client.get('db'),
    statement: command === 'NULL' ? null : command.replace('|', ' ').toUpperCase(),
    stateMs: 1_000 * idleSeconds,
    awaitsReplica: isBlocked && command.startsWith('wait'),
  }
}

const commandOf = (verb: SessionVerb, id: string): Command =>
  verb === 'cancel' ? ['client', 'unblock', id, 'error'] : ['client', 'kill', 'id', id]

export const SESSIONS: EngineSessions<RedisControl> = {
  async read({ control }, id) {
    const info = await control.info()
    const list = await control.read('client', 'list').catch((error: unknown) => {
      if (!(error instanceof ErrorReply) || error.code !== 'NOPERM') throw error
      throw new TextError(t`The monitoring login needs the +client|list permission to see other sessions.`)
    })
    return {
      sessions: parseString(list)
        .split('\n', SESSIONS_MAX)
        .filter((line) => /^id=\d{1,20} /.test(line) && (id === undefined || line.startsWith(`id=${id} `)))
        .map((line) => sessionOf(parseFields(line, ' ', '='), info)),
      connectionsMax: numericField(info, 'maxclients', 0) || null,
      source: 'CLIENT LIST',
    }
  },
  // CLIENT LIST shows no arguments.
  redact: (statement) => statement,
  statementIdSlack: 1,
  command: (verb, { id }) => commandOf(verb, id).join(' ').toUpperCase(),
  whyDenied: ({ control }, verb) => control.whyDenied([commandOf(verb, 'none')]),
  end: ({ control }, verb, { id }) => control.send(...commandOf(verb, id)),
}
