/** The subcommands of `quorate route` for the mesh. */
import { InvalidArgumentError, type Command } from 'commander'
import { LABEL_RULE } from '#contract/discovery'
import { isIdentity, isRuleEnd, RULE_END_RULE, type MeshStatus, type RuleChange } from '#contract/mesh'
import { ROUTE_LIMITS } from '#contract/routes'
import { english } from '#core/base'
import { formatTable } from './columns'
import type { Context } from './context'
import { defineCommand, type Definition } from './define-command'
import { EXIT } from './exit-codes'
import { localTime } from './local-time'
import { printed, type Outcome } from './outcome'
interface Flags {
  readonly data: string
  readonly audit?: boolean
}

const SLOW = { timeoutMs: ROUTE_LIMITS.changeTimeoutMs }
const RULES_HELP = `
The most specific rule applies; without one, calls from every mesh identity are allowed. Quote * for the shell.

Examples:
  $ quorate route deny '*' web --audit
  $ quorate route allow shop web
  $ quorate route deny '*' web`

export async function warnIfNoConsole({ connect, warn }: Context): Promise<void> {
  if ((await connect()).isEmbedded)
    warn(
      'No console is running, so a route will follow changes in its cluster only if its proxy checks the engine directly. Routes declared in a configuration file are not listed.',
    )
}

export function parseIdentity(text: string): string {
  if (isIdentity(text)) return text.toLowerCase()
  throw new InvalidArgumentError(english(LABEL_RULE))
}

function parseEnd(text: string): string {
  if (isRuleEnd(text)) return text.toLowerCase()
  throw new InvalidArgumentError(english(RULE_END_RULE))
}

function describe({ identities, rules, calls }: MeshStatus): string {
  const table = (heading: string[], rows: string[][]): string[] =>
    rows.length === 0 ? [] : [formatTable([heading, ...rows]).trimEnd()]
  const tables = [
    ...table(
      ['FROM', 'TO', 'VERDICT', 'OPEN', 'ACCEPTED', 'DENIED', 'WOULD DENY'],
      calls.map(({ from, to, verdict, connections: counts }) => [
        from,
        to,
        verdict,
        ...[counts?.open, counts?.accepted, counts?.denied, counts?.wouldDeny].map((each) => String(each ?? '-')),
      ]),
    ),
    ...table(
      ['RULE', 'FROM', 'TO', 'MODE'],
      rules.map(({ action, from, to, audit, isDeclared }) => [
        action,
        from,
        to,
        `${audit ? 'audit' : 'enforced'}${isDeclared ? ', declared' : ''}`,
      ]),
    ),
    ...table(
      ['IDENTITY', 'ROUTES', 'CERTIFICATE EXPIRES'],
      identities.map(({ name, routes, expiresAtMs }) => [
        name,
        routes.join(', '),
        expiresAtMs === null ? '-' : localTime(expiresAtMs),
      ]),
    ),
  ]
  return (
    tables.join('\n\n') ||
    'The mesh is empty. Add routes with --serve-as and --call-as; see `quorate route add --help`.'
  )
}

/** Warns of a name that no route has, which may be misspelt. */
async function changed(
  { attempt }: Context,
  { pendingRoutes }: RuleChange,
  text: string,
  json: object,
  names: string[],
): Promise<Outcome> {
  const status = await attempt('mesh.status', {})
  const unknown = names.filter(
    (each) => each !== '*' && status.ok && !status.value.identities.some(({ name }) => name === each),
  )
  const warnings = [
    ...pendingRoutes.map((each) => `The proxy of ${each} does not enforce the rule yet. See: quorate route list`),
    ...unknown.map((each) => `No route has the identity ${each} yet.`),
  ]
  return {
    ...printed(text, EXIT.ok, { ...json, pendingRoutes }),
    stderr: warnings.map((each) => `! ${each}\n`).join(''),
  }
}

export function meshCommands(): Command[] {
  const ruleCommand = (
    name: string,
    description: string,
    audit: string,
    run: Definition<Flags, [string, string]>['run'],
  ): Command =>
    defineCommand({ name, description, console: 'embedded', intent: 'operates', run })
      .argument('<from>', 'the identity of the caller, or *', parseEnd)
      .argument('<to>', 'the identity of the callee, or *', parseEnd)
      .option('--audit', audit)
  const setRule = (action: 'allow' | 'deny', description: string, auditHelp: string): Command =>
    ruleCommand(action, description, auditHelp, async (context, from, to) => {
      const { audit = false } = context.flags
      const rule = { from, to, action, audit }
      const text = `Set the ${audit ? 'audit ' : ''}rule: ${action} ${from} to call ${to}.${audit ? ' It is not enforced.' : ''}`
      return changed(context, await context.call('mesh.setRule', rule, SLOW), text, { rule }, [from, to])
    }).addHelpText('after', RULES_HELP)
  return [
    setRule(
      'allow',
      'allow one mesh identity to call another',
      'exempt these calls from audit rules, without changing what is enforced',
    ),
    setRule(
      'deny',
      'deny calls from one identity to another, and close their connections',
      'only record what the rule would deny, without enforcing it',
    ),
    ruleCommand(
      'forget',
      'remove a mesh rule',
      'remove the audit rule instead of the enforced one',
      async (context, from, to) => {
        const { audit = false } = context.flags
        const removed = { from, to, audit }
        const text = `Removed the ${audit ? 'audit ' : ''}rule from ${from} to ${to}.`
        return changed(context, await context.call('mesh.removeRule', removed, SLOW), text, { removed }, [])
      },
    ),
    defineCommand({
      name: 'mesh',
      description: "show the mesh's calls, rules and identities",
      console: 'embedded',
      async run(context: Context) {
        await warnIfNoConsole(context)
        const status = await context.call('mesh.status', {})
        return printed(describe(status), EXIT.ok, status)
      },
    }),
  ]
}
