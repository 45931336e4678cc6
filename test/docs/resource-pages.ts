/** The generated parts of the pages on resources. */
import { roleOf } from '#contract/access'
import { ANY_REQUEST } from '#main/config/fields'
import { sectionOf } from '#console/platform/resources'
import { RESOURCES } from '#console/resources'

const ON_DETACH = { keep: 'Stays', 'with-history': 'Stays with the history', remove: 'Is removed' }

export function withKinds(page) {
  const header = [
    'Kind',
    'In the file',
    'Read',
    'Change',
    'Can be disabled',
    'Shared by HA',
    'When its cluster is detached',
  ]
  const rows = RESOURCES.map((each) => [
    `\`${each.kind}\``,
    Object.keys(sectionOf(each)?.keys(ANY_REQUEST) ?? {})
      .map((key) => `\`${key}\``)
      .join(', '),
    roleOf(each.access.read),
    roleOf(each.access.write),
    each.canDisable ? 'Yes' : 'No',
    each.sharing === 'all-servers' ? 'Yes' : 'No',
    ON_DETACH[each.onDetach],
  ])
  const table = [header, header.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`)
  return page.replace(/(?<=<!-- kinds -->\n).*(?=<!-- end -->)/s, () => `\n${table.join('\n')}\n\n`)
}

export function withSharing(page) {
  const cells = ['all-servers', 'this-server'].map((wanted) =>
    RESOURCES.flatMap(({ sharing, plural }) => (sharing === wanted ? plural : [])).join(', '),
  )
  return page.replace(
    /^\| Stored \[resources\].*/m,
    `| Stored [resources](resources.md): ${cells[0]} | Stored ${cells[1]} |`,
  )
}
