/** The verbs that every kind of resource has: as `quorate resource VERB KIND`, and as `quorate KIND VERB`. */
import { Command, InvalidArgumentError } from 'commander'
import { ANY_REQUEST } from '../../config/fields'
import { jsonSchemaOf } from '../../config/json-schema'
import type { Resource } from '#console/platform/resources'
import { RESOURCES } from '#console/resources'
import { formatTable } from '../columns'
import type { Context } from '../context'
import { defineCommand } from '../define-command'
import { EXIT } from '../exit-codes'
import { RESOURCES_GROUP } from '../help'
import type { Intent } from '../open-console'
import { must, failed, printed, type Finish, type Outcome } from '../outcome'
import { actionsOn, type Flags } from './actions'
import { alternativesOf, specFrom, type KeySchema, type SpecFlags } from './assignments'

const KINDS = RESOURCES.map(({ kind }) => kind).join(', ')
const NAME = ['<name>', 'name or id of the resource'] as const
const REVISION = [
  '--revision <revision>',
  'make the change only if the resource is still at this revision, as printed by `show`',
] as const

function parseKind(text: string): Resource {
  const found = RESOURCES.find(({ kind, plural }) => [kind, plural].includes(text.toLowerCase()))
  if (found === undefined) throw new InvalidArgumentError(`Specify one of ${KINDS}.`)
  return found
}

const schemaOf = (resource: Resource): KeySchema => jsonSchemaOf(resource.schema(ANY_REQUEST), true)

function keysOf(schema: KeySchema, prefix = ''): (readonly [string, string])[] {
  const entries = alternativesOf(schema).flatMap(({ properties = {} }) => Object.entries(properties))
  return [...new Map(entries)].flatMap(([key, each]) => [
    [prefix + key, each.description ?? ''],
    ...keysOf(each, `${prefix}${key}.`),
  ])
}

const keysTable = (resource: Resource): string => formatTable([['KEY', 'MEANING'], ...keysOf(schemaOf(resource))])

const withSpec = (command: Command, own: Resource | undefined): Command =>
  command
    .argument(
      '[KEY=VALUE...]',
      'keys to set, named as in the configuration file; a.b=1 sets a nested key, a=x,y sets a list, and a= removes a key',
    )
    .option(
      '--file <file>',
      'read keys from this YAML or JSON file, in the format that `show` prints; - is standard input',
    )
    .option(
      '--from-file <KEY=FILE>',
      'read a value, such as a secret, from a file on this machine; may be repeated',
      (text, before: readonly string[] = []) => [...before, text],
    )
    .addHelpText('after', () => `\n${own ? keysTable(own) : '`quorate resource explain KIND` lists the keys.'}`)

type Action = (resource: Resource, context: Context<Flags & SpecFlags>, words: readonly string[]) => Promise<Outcome>

const add: Action = async (resource, context, [first, ...rest]) => {
  const named = first === undefined ? [] : [first.includes('=') ? first : `name=${first}`]
  const spec = must(await specFrom([...named, ...rest], context.flags, schemaOf(resource)))
  return actionsOn(resource, context).add(spec.spec)
}

const set: Action = async (resource, context, [name = '', ...words]) => {
  const spec = must(await specFrom(words, context.flags, schemaOf(resource)))
  return Object.keys(spec.spec).length === 0
    ? failed({
        code: 'usage',
        message: 'No changes were specified.',
        hint: "Specify the resource's name, then KEY=VALUE or --file.",
      })
    : actionsOn(resource, context).change('Changed', name, spec)
}

const switching =
  (enabled: boolean): Action =>
  (resource, context, [name = '']) =>
    actionsOn(resource, context).change(enabled ? 'Enabled' : 'Disabled', name, { spec: { enabled } })

function intentOf(verb: string, { startsProcesses }: Resource): Intent {
  if (verb === 'list' || verb === 'show') return 'reads'
  return startsProcesses ? 'operates' : verb === 'remove' ? 'saves' : 'adds'
}

/** Without `own`, each takes the kind as its first argument. */
function verbs(own?: Resource): Command[] {
  function verb(name: string, description: string, action: Action): Command {
    const command = defineCommand({
      name,
      description,
      console: 'settings',
      intent: (_flags, [kind = '']) => intentOf(name, own ?? parseKind(kind)),
      run: (context: Context<Flags & SpecFlags>, kind: Resource) =>
        action(own ?? kind, context, context.command.args.slice(own ? 0 : 1)),
    })
    return own ? command : command.argument('<kind>', KINDS, parseKind)
  }
  const one = own ? `${/^[aeiou]/.test(own.kind) ? 'an' : 'a'} ${own.kind}` : 'one'
  const switches = [
    verb('disable', `disable ${one} without removing it`, switching(false)),
    verb('enable', `re-enable ${one}`, switching(true)),
  ]
  return [
    verb('list', `list ${own ? `the ${own.plural}` : 'the resources of one kind'}`, (...on) =>
      actionsOn(on[0], on[1]).list(),
    ),
    verb('show', `print the keys of ${one}, without its secrets`, (resource, context, [name = '']) =>
      actionsOn(resource, context).show(name),
    ).argument(...NAME),
    withSpec(verb('add', `add ${one}; the first argument is its name, unless it contains =`, add), own),
    withSpec(verb('set', `change ${one}; its id, history and secrets are retained`, set).argument(...NAME), own)
      .option(...REVISION)
      .option('--keep-secrets', 'keep using the stored secrets after an address change'),
    ...(own?.canDisable === false ? [] : switches.map((each) => each.argument(...NAME).option(...REVISION))),
    verb('remove', own?.removal?.help ?? `remove ${one}`, (resource, context, [name = '']) =>
      actionsOn(resource, context).remove(name),
    )
      .argument(...NAME)
      .option(...REVISION),
  ]
}

export function resourceCommand(finish: Finish): Command {
  const command = new Command('resource').description('list, add, change, disable or remove anything that you set up')
  for (const each of verbs()) command.addCommand(each)
  return command.addCommand(
    new Command('explain')
      .description('list the keys of a resource kind')
      .argument('<kind>', KINDS, parseKind)
      .option('--json', 'print its JSON Schema')
      .action((resource: Resource) => finish(printed(keysTable(resource), EXIT.ok, { schema: schemaOf(resource) }))),
  )
}

/** Gives each kind a command with all verbs. Those that its own command has stay as they are. */
export function addKindCommands(program: Command): void {
  for (const resource of RESOURCES) {
    const command =
      program.commands.find((each) => each.name() === resource.kind) ??
      program.command(resource.kind).description(`list and change ${resource.plural}`).helpGroup(RESOURCES_GROUP)
    const taken = command.commands.map((each) => each.name())
    const group = command.commands[0]?.helpGroup() ?? ''
    for (const each of verbs(resource)) if (!taken.includes(each.name())) command.addCommand(each.helpGroup(group))
  }
}
