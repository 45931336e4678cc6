/** Images lack programs that every host has. A pipeline without one prints nothing, which would read as a finding. */

const PROGRAMS = ['awk', 'cut', 'grep', 'head', 'od', 'sed', 'sort', 'tail', 'tr']
/** At the start of a command. */
const CALL = new RegExp(String.raw`(?:^|[|;&({]|\b(?:then|do|else))\s*(${PROGRAMS.join('|')}) `, 'gm')
const LACK = /^quorate-lacks (\w+)\n$/

/** Makes a shell's input end at once unless the image has the programs that it calls, be it as applets of BusyBox. */
export function withProgramsChecked(input: string): string {
  const called = new Set(Array.from(input.matchAll(CALL), ([, name]) => name))
  return `for q_name in ${[...called].join(' ')}; do
  command -v $q_name >/dev/null && continue
  case $(busybox $q_name --help 2>&1) in *Usage*) eval "$q_name() { busybox $q_name \\"\\$@\\"; }" ;; *) echo quorate-lacks $q_name; exit ;; esac
done
${input}`
}

/** The program for whose lack the input did not run. */
export const lackedProgramIn = (output: string): string | undefined => LACK.exec(output)?.[1]
