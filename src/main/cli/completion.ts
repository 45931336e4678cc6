/**
 * `quorate completion`: scripts for shells, made from the tree of commands. Each finds the command that is being typed,
 * then offers what may follow it.
 */
import { Argument, Command } from 'commander'
import type { Finish } from './fault-command'
import { printed } from './outcome'

interface Place {
  /** quorate/alerts/silence. An option that takes a value is a place too: quorate/alerts/--since. */
  readonly path: string
  /** What may follow. Where nothing does, the shell offers files. */
  readonly words: readonly string[]
  readonly isValue: boolean
}

function placesOf(command: Command, path: string): Place[] {
  const help = command.createHelp()
  const [commands, options] = [help.visibleCommands(command), help.visibleOptions(command)]
  const words = [
    ...commands.map((each) => each.name()),
    ...command.registeredArguments.flatMap((each) => each.argChoices ?? []),
    ...options.flatMap((each) => each.long ?? []),
  ]
  const values = options
    .filter((each) => each.required)
    .map((each) => ({ path: `${path}/${each.long ?? each.short}`, words: each.argChoices ?? [], isValue: true }))
  return [
    { path, words, isValue: false },
    ...values,
    ...commands.flatMap((each) => placesOf(each, `${path}/${each.name()}`)),
  ]
}

const paths = (places: readonly Place[], isValue: boolean): string[] =>
  places.flatMap((each) => (each.isValue === isValue ? [each.path] : []))
const offers = (places: readonly Place[], line: (path: string, words: string) => string): string =>
  places.flatMap(({ path, words }) => (words.length === 0 ? [] : [line(path, words.join(' '))])).join('\n')

/** The part that bash and zsh share. Sets `offered`. */
const walk = (places: readonly Place[], typed: string): string => `  local at=quorate value= word= offered=
  for word in ${typed}; do
    if [ -n "$value" ]; then [ "$word" = '=' ] || value=; continue; fi
    case "$at/$word" in
      ${paths(places, false).join('|')}) at="$at/$word" ;;
      ${paths(places, true).join('|')}) value="/$word" ;;
    esac
  done
  case "$at$value" in
${offers(places, (path, words) => `    ${path}) offered='${words}' ;;`)}
  esac`

const SCRIPTS = {
  bash: (places: readonly Place[]) => `_quorate() {
${walk(places, '"${COMP_WORDS[@]:1:COMP_CWORD-1}"')}
  COMPREPLY=($(compgen -W "$offered" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
complete -o default -F _quorate quorate`,
  zsh: (places: readonly Place[]) => `#compdef quorate
_quorate() {
${walk(places, '"${(@)words[2,CURRENT-1]}"')}
  compadd -- \${=offered} || _files
}
if [ "$funcstack[1]" = _quorate ]; then _quorate; else compdef _quorate quorate; fi`,
  fish: (places: readonly Place[]) => `function __quorate_offered
  set -l at quorate
  set -l value ''
  for word in (commandline -opc)
    if test -n "$value"
      set value ''
    else if contains -- "$at/$word" ${paths(places, false).join(' ')}
      set at "$at/$word"
    else if contains -- "$at/$word" ${paths(places, true).join(' ')}
      set value "/$word"
    end
  end
  set -l offered
  switch "$at$value"
${offers(places, (path, words) => `    case ${path}; set offered ${words}`)}
  end
  set -l typed (commandline -ct)
  set -q offered[1]; and string match -- "$typed*" $offered; or __fish_complete_path "$typed"
end
complete -c quorate -f -a '(__quorate_offered)'`,
}

export function completionCommand(program: Command, finish: Finish): Command {
  return new Command('completion')
    .description('print a script that lets a shell complete commands and options')
    .addArgument(new Argument('<shell>').choices(Object.keys(SCRIPTS)))
    .action((shell: keyof typeof SCRIPTS) => finish(printed(SCRIPTS[shell](placesOf(program, program.name())))))
    .addHelpText(
      'after',
      `
Examples:
  $ source <(quorate completion bash)    # in ~/.bashrc
  $ source <(quorate completion zsh)     # in ~/.zshrc, after compinit
  $ quorate completion fish > ~/.config/fish/completions/quorate.fish`,
    )
}
