// Processes as /proc tells of them.
import { readdirSync, readFileSync } from 'node:fs'

/** Returns an empty text for a process that has ended. */
export function readOf(pid, name) {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8').replaceAll('\0', ' ')
  } catch {
    return ''
  }
}

/** Returns those that run. `id` stays unique where a pid is given away again. */
export const processes = () =>
  readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      const [state, parent, ...fields] = readOf(pid, 'stat').split(') ').at(-1).split(' ')
      return state === '' || state === 'Z'
        ? []
        : [{ pid: Number(pid), id: `${pid}@${fields[17]}`, parent: Number(parent), command: readOf(pid, 'cmdline') }]
    })

/** Returns a process and all that descend from it. */
export function familyOf(pid) {
  const all = processes()
  const family = all.filter((each) => each.pid === pid)
  for (const member of family) family.push(...all.filter((each) => each.parent === member.pid))
  return family
}
