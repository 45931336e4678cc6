/**
 * `quorate completion`: shell scripts generated from the command tree. Each finds the command being typed, then offers
 * what may follow it.
 */
import { Argument, Command } from 'commander'
import { printed, type Finish } from './outcome'

interface CompletionContext {
  /** For example quorate/alerts/silence. An option that takes a value is a context too: quorate/alerts/--since. */
  readonly path: string
  /** The completions. If there are none, the shell offers file names. */
  readonly candidates: readonly string[]
  readonly isValue: boolean
}

/** A script cannot ask a cluster for its settings. These are Patroni's and Sentinel's, which no server lists. */
const FAILOVER_SETTINGS = `ttl loop_wait retry_timeout synchronous_mode failsafe_mode maximum_lag_on_failover
  primary_start_timeout down-after-milliseconds failover-timeout parallel-syncs quorum`
  .split(/\s+/)
  .map((name) => `${name}=`)

function collectContexts(command: Command, path: string, further: readonly string[] = []): CompletionContext[] {
  const help = command.createHelp()
  const [commands, options] = [help.visibleCommands(command), help.visibleOptions(command)]
  const words = [
    ...further,
    ...commands.map((each) => each.name()),
    ...command.registeredArguments.flatMap((each) => each.argChoices ?? []),
    ...options.flatMap((each) => each.long ?? []),
  ]
  const values = options
    .filter((each) => each.required)
    .map((each) => ({ path: `${path}/${each.long ?? each.short}`, candidates: each.argChoices ?? [], isValue: true }))
  return [
    { path, candidates: words, isValue: false },
    ...values,
    ...(path === 'quorate/plan' ? collectContexts(command, `${path}/set`, FAILOVER_SETTINGS) : []),
    ...commands.flatMap((each) => collectContexts(each, `${path}/${each.name()}`)),
  ]
}

const paths = (contexts: readonly CompletionContext[], isValue: boolean): string[] =>
  contexts.flatMap((each) => (each.isValue === isValue ? [each.path] : []))
const formatCases = (contexts: readonly CompletionContext[], line: (path: string, words: string) => string): string =>
  contexts
    .flatMap(({ path, candidates: words }) => (words.length === 0 ? [] : [line(path, words.join(' '))]))
    .join('\n')

/** Returns the script body that bash and zsh share. It sets `offered`. */
const sharedScript = (
  contexts: readonly CompletionContext[],
  typed: string,
): string => `  local at=quorate value= word= offered=
  for word in ${typed}; do
    if [ -n "$value" ]; then [ "$word" = '=' ] || value=; continue; fi
    case "$at/$word" in
      ${paths(contexts, false).join('|')}) at="$at/$word" ;;
      ${paths(contexts, true).join('|')}) value="/$word" ;;
    esac
  done
  case "$at$value" in
${formatCases(contexts, (path, words) => `    ${path}) offered='${words}' ;;`)}
  esac`

const SCRIPTS = {
  bash: (contexts: readonly CompletionContext[]) => `_quorate() {
${sharedScript(contexts, '"${COMP_WORDS[@]:1:COMP_CWORD-1}"')}
  COMPREPLY=($(compgen -W "$offered" -- "\${COMP_WORDS[COMP_CWORD]}"))
  if [[ \${COMPREPLY[*]} == *= ]]; then compopt -o nospace; fi
}
complete -o default -F _quorate quorate`,
  zsh: (contexts: readonly CompletionContext[]) => `#compdef quorate
_quorate() {
${sharedScript(contexts, '"${(@)words[2,CURRENT-1]}"')}
  compadd -- \${=offered} || _files
}
if [ "$funcstack[1]" = _quorate ]; then _quorate; else compdef _quorate quorate; fi`,
  fish: (contexts: readonly CompletionContext[]) => `function __quorate_offered
  set -l at quorate
  set -l value ''
  for word in (commandline -opc)
    if test -n "$value"
      set value ''
    else if contains -- "$at/$word" ${paths(contexts, false).join(' ')}
      set at "$at/$word"
    else if contains -- "$at/$word" ${paths(contexts, true).join(' ')}
      set value "/$word"
    end
  end
  set -l offered
  switch "$at$value"
${formatCases(contexts, (path, words) => `    case ${path}; set offered ${words}`)}
  end
  set -l typed (commandline -ct)
  set -q offered[1]; and string match -- "$typed*" $offered; or __fish_complete_path "$typed"
end
complete -c quorate -f -a '(__quorate_offered)'`,
  powershell: (
    contexts: readonly CompletionContext[],
  ) => `Register-ArgumentCompleter -Native -CommandName quorate -ScriptBlock {
  param($typed, $line, $cursor)
  $commands = -split '${paths(contexts, false).join(' ')}'
  $options = -split '${paths(contexts, true).join(' ')}'
  $at, $value = 'quorate', ''
  foreach ($word in $line.CommandElements | Where-Object { $_.Extent.EndOffset -lt $cursor }) {
    if ($value) { $value = '' }
    elseif ($commands -contains "$at/$word") { $at = "$at/$word" }
    elseif ($options -contains "$at/$word") { $value = "/$word" }
  }
  $offered = switch ("$at$value") {
${formatCases(contexts, (path, words) => `    '${path}' { '${words}' }`)}
  }
  -split $offered | Where-Object { $_ -and $_.StartsWith($typed) }
}`,
}

export function completionCommand(program: Command, finish: Finish): Command {
  return new Command('completion')
    .description('print a shell completion script')
    .addArgument(new Argument('<shell>').choices(Object.keys(SCRIPTS)))
    .action((shell: keyof typeof SCRIPTS) => finish(printed(SCRIPTS[shell](collectContexts(program, program.name())))))
    .addHelpText(
      'after',
      `
Examples:
  $ source <(quorate completion bash)    # in ~/.bashrc
  $ source <(quorate completion zsh)     # in ~/.zshrc, after compinit
  $ quorate completion fish > ~/.config/fish/completions/quorate.fish
  $ quorate completion powershell | Out-String | Invoke-Expression    # in $PROFILE`,
    )
}
