/** Reports stored files and entries that cannot be parsed. */
import path from 'node:path'
import type { DataDirectory, OpenDocument } from '../data-directory'
import type { Notices } from './notices'

const PATHS_SHOWN_MAX = 10
/** All other files have a message of their own, `notice.NAME-set-aside`. */
const WITHOUT_OWN_MESSAGE = [
  'acknowledgements',
  'approvals',
  'declared',
  'ha',
  'member-ids',
  'notifications',
  'allowed-commands',
  'notices',
  'operation-settings',
  'outboxes',
  'planned-stops',
  'reported-files',
  'sites',
  'ssh-secrets',
  'vetoes',
]

/** Returns an opener for the directory's documents that raises a notice for whatever it cannot parse. */
export function reportingInvalidData(directory: DataDirectory, notices: Notices): OpenDocument {
  const reportCorrupt = (name: string, setAsideAs: string | null): void => {
    const stem = path.basename(name, '.json')
    const id = `notice.${stem}-set-aside`
    if (setAsideAs === null) notices.raise(id, 'warning', 'notice.file-unreadable', { file: directory.file(name) })
    else
      notices.raise(id, 'warning', WITHOUT_OWN_MESSAGE.includes(stem) ? 'notice.file-set-aside' : id, {
        file: setAsideAs,
      })
  }
  for (const { name, setAsideAs } of directory.corrupt) reportCorrupt(name, setAsideAs)
  return (name, schema, fallback) => {
    const document = directory.document(name, schema, fallback)
    const { isCorrupt, setAsideAs, invalid } = document
    if (isCorrupt) reportCorrupt(name, setAsideAs)
    if (invalid.length > 0)
      notices.raise(`invalid-entries-${name}`, 'warning', 'notice.entries-invalid', {
        file: directory.file(name),
        entries: [...invalid.slice(0, PATHS_SHOWN_MAX), ...(invalid.length > PATHS_SHOWN_MAX ? ['…'] : [])].join(', '),
      })
    return document
  }
}
