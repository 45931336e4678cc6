/**
 * Lets every command take its cluster both ways: as the first argument, and as `--cluster NAME`. A command declares one
 * of the two, and its action receives the cluster there.
 */
import type { Command } from 'commander'
import { isSameName } from '#core/base'
import { clusterOption } from './flags'

/** Commander has no public hook between splitting the arguments and checking their number. */
interface ArgumentProcessing {
  _processArguments: () => void
}

function beforeArgumentsAreChecked(command: Command, rewrite: (named: string | undefined) => void): void {
  const parser = command as unknown as ArgumentProcessing
  const check = parser._processArguments.bind(command)
  parser._processArguments = () => {
    // A parent parses the options that it shares with its subcommands.
    rewrite(command.optsWithGlobals<{ cluster?: string }>().cluster)
    check()
  }
}

const namedTwice = (command: Command): never =>
  command.error('The cluster is specified twice: as an argument and with --cluster.')

/** Inserts the value of `--cluster` as the argument at `position`. */
function acceptOption(command: Command, position: number): void {
  const declared = command.registeredArguments
  command.addOption(clusterOption(`the same as the ${declared[position]?.name() ?? ''} argument`))
  beforeArgumentsAreChecked(command, (named) => {
    const { args } = command
    if (named === undefined || args.length < position) return
    if (isSameName(args[position] ?? '', named) && args.length >= declared.filter(({ required }) => required).length)
      return
    if (args.length >= declared.length) namedTwice(command)
    command.args = args.toSpliced(position, 0, named)
  })
}

/** Takes one argument more than the command declares as the value of `--cluster`. */
function acceptArgument(command: Command): void {
  const declared = command.registeredArguments
  if (declared.some(({ variadic }) => variadic)) return
  if (declared.every(({ required }) => required))
    command.usage(['[options] [cluster]', ...declared.map((each) => `<${each.name()}>`)].join(' '))
  beforeArgumentsAreChecked(command, (named) => {
    const [first, ...rest] = command.args
    if (first === undefined || rest.length !== declared.length) return
    if (named !== undefined && !isSameName(named, first)) namedTwice(command)
    command.setOptionValue('cluster', first).args = rest
  })
}

export function acceptClusterBothWays(command: Command): void {
  const position = command.registeredArguments.findLastIndex((each) => ['cluster', 'target'].includes(each.name()))
  if (position >= 0) acceptOption(command, position)
  // An option with a parser collects several clusters, so no single argument can stand for it.
  else if (command.options.some((each) => each.long === '--cluster' && !each.parseArg)) acceptArgument(command)
}
