/** `quorate token`: creates, lists and revokes access tokens, whether or not a console runs. */
import { Command, Option } from 'commander'
import * as v from 'valibot'
import { TOKEN_ROLES, tokenFields, USER_NAME, USER_NAME_RULE, type TokenRole, type TokenInfo } from '#contract/access'
import { fail, isSameName, ok, oneLine, parseDuration, type Result } from '#core/base'
import type { ConsoleClient } from '#wire/client'
import { historyCommand, localTime, messageOutcome, tableOutcome, withHistory } from './alerts/history-access'
import { acquireConsoleOrHistory } from './console-connection'
import { EXIT } from './exit-codes'
import { failed, printed, type Finish, type Outcome } from './outcome'

interface CreateFlags {
  readonly data: string
  readonly role: TokenRole
  readonly cluster?: readonly string[]
  readonly expires?: string
}

const clustersOf = ({ clusters }: TokenInfo): string => clusters?.join(', ') ?? 'all'
const expiryOf = ({ expiresAtMs }: TokenInfo): string =>
  expiresAtMs === null ? 'never' : `${localTime(expiresAtMs)}${expiresAtMs <= Date.now() ? ' (expired)' : ''}`
const checkName = (name: string): Result<never> | null =>
  USER_NAME.test(name) ? null : fail('usage', `${name || 'An empty text'} is not a valid name.`, USER_NAME_RULE)

async function createIn(
  client: ConsoleClient,
  name: string,
  { role, cluster: given }: CreateFlags,
  lifetimeMs: number | null,
): Promise<Outcome> {
  const listed = await client.call('clusters.list', {})
  if (!listed.ok) return failed(listed.error)
  const find = (text: string) =>
    listed.value.find((each) => isSameName(each.name, text)) ?? listed.value.find(({ id }) => id === text)
  const created = await client.call('tokens.create', {
    name,
    role,
    clusters: given ? [...new Set(given.map((text) => find(text)?.name ?? text))] : null,
    expiresAtMs: lifetimeMs === null ? null : Date.now() + lifetimeMs,
  })
  if (!created.ok) return failed(created.error)
  const { token, ...info } = created.value
  const notes = [
    // The configuration file may declare it at the server's first start.
    ...(given ?? []).flatMap((text) => (find(text) ? [] : [`! No cluster is named ${text} yet. Check the spelling.`])),
    `Token ${info.id} for ${name}: ${role}; clusters: ${clustersOf(info)}; expires: ${expiryOf(info)}. It is shown only now.`,
  ]
  return { ...printed(token, EXIT.ok, { token, ...info }), stderr: notes.map((each) => `${oneLine(each)}\n`).join('') }
}

async function create(name: string, flags: CreateFlags): Promise<Outcome> {
  const lifetime = checkName(name) ?? (flags.expires === undefined ? ok(null) : parseDuration(flags.expires))
  if (!lifetime.ok) return failed(lifetime.error)
  if (!v.is(tokenFields.clusters, flags.cluster ?? null))
    return failed({ code: 'usage', message: '--cluster needs the name of a cluster.', hint: 'Omit it to allow all.' })
  const acquired = await acquireConsoleOrHistory(flags.data, false)
  if (!acquired.ok) return failed(acquired.error)
  try {
    return await createIn(acquired.value.client, name, flags, lifetime.value)
  } finally {
    await acquired.value.release()
  }
}

async function list(client: ConsoleClient): Promise<Result<Outcome>> {
  const listed = await client.call('tokens.list', {})
  if (!listed.ok) return listed
  const rows = listed.value.map((each) => [
    each.id,
    each.name,
    each.enabled === false ? `${each.role} (disabled)` : each.role,
    clustersOf(each),
    expiryOf(each),
    each.createdAtMs === null
      ? 'in the configuration file'
      : `${localTime(each.createdAtMs)} by ${each.createdBy ?? ''}`,
  ])
  const headings = ['ID', 'NAME', 'ROLE', 'CLUSTERS', 'EXPIRES', 'CREATED']
  return ok(tableOutcome(headings, rows, 'There are no tokens.', { tokens: listed.value }))
}

async function revoke(client: ConsoleClient, name: string): Promise<Result<Outcome>> {
  const revoked = checkName(name) ?? (await client.call('tokens.revoke', { name }))
  if (!revoked.ok) return revoked
  const names = revoked.value.map((each) => `${each.id} of ${each.name}`).join(', ')
  return messageOutcome(`Revoked, with any open sessions: token ${names}.`, { revoked: revoked.value })
}

export const tokenCommand = (dataDirectory: string, finish: Finish): Command =>
  new Command('token')
    .description('create, list or revoke the tokens with which people and programs sign in to a server')
    .addCommand(
      historyCommand('create', 'create a token and print it, once', dataDirectory)
        .argument('<name>', 'the person or program, as silences, operations and the audit log will show it')
        .addOption(new Option('--role <role>', 'what it may do').choices(TOKEN_ROLES).makeOptionMandatory())
        .option(
          '--cluster <name>',
          'limit it to this cluster; may be repeated',
          (text, before: readonly string[] = []) => [...before, text],
        )
        .option('--expires <span>', 'how long it is valid: 12h, 90d; default: until it is revoked')
        .action(async (name: string, flags: CreateFlags) => finish(await create(name, flags))),
    )
    .addCommand(
      historyCommand('list', 'list the tokens, without their secrets', dataDirectory).action(
        async (_flags: unknown, self: Command) => finish(await withHistory(self, ({ client }) => list(client))),
      ),
    )
    .addCommand(
      historyCommand('revoke', 'revoke a token, and end its open sessions', dataDirectory)
        .argument('<name>', "a token's id, or a name for all of its tokens")
        .action(async (name: string, _flags: unknown, self: Command) =>
          finish(await withHistory(self, ({ client }) => revoke(client, name), { savesChanges: true })),
        ),
    )
