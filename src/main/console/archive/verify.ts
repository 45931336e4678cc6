/** Checks the files of a backup, before they replace an earlier backup or a data directory. */
import fs from 'node:fs'
import path from 'node:path'
import { decodeText } from '#core/base'
import { DATABASES, TOP_FILES } from './contents'

/** Describes the damage of a database, or returns null. Throws if it cannot be checked. */
export type CheckDatabase = (file: string) => string | null

/** Removes from the files in a folder the secrets that an earlier release stored. Throws on failure. */
export type RedactCopy = (folder: string) => Promise<void>

function checkJson(file: string): string | null {
  const text = decodeText(fs.readFileSync(file), file, { isLenient: true })
  try {
    JSON.parse(text.ok ? text.value : '')
    return null
  } catch {
    return 'it is not JSON'
  }
}

/** Describes the first file that a console would set aside, or returns null. */
export function findDamage(folder: string, names: readonly string[], checkDatabase: CheckDatabase): string | null {
  for (const name of names) {
    const isDocument = TOP_FILES.includes(name) && name.endsWith('.json')
    if (!isDocument && !DATABASES.includes(name)) continue
    const damage = (isDocument ? checkJson : checkDatabase)(path.join(folder, name))
    if (damage !== null) return `${name} is damaged (${damage})`
  }
  return null
}
