/** Describes the unusual but intended parts of a cluster's layout. */
import { engineLayouts } from './engine-issues'
import { membersMessage } from './message-builders'
import { joiningAmong, type GroupState } from './group-state'
import type { LocalizedMessage } from './types'

export function layoutMessages(groupState: GroupState): LocalizedMessage[] {
  const peers = groupState.memberStates.flatMap(({ group }) => group?.peers ?? [])
  const namesOf = (flag: 'isArchiver' | 'isSubscriber') =>
    [...new Set(peers.flatMap((peer) => (peer[flag] ? [peer.name ?? peer.id] : [])))].map((name) => ({ name }))
  const joining = joiningAmong(groupState.memberStates)
  const unconfirmed = joining.filter(({ observation }) => observation?.joining?.isUnconfirmed)
  const layouts = [
    ['layout.joining', joining.filter((each) => !unconfirmed.includes(each))],
    ['layout.joining-unconfirmed', unconfirmed],
    ['layout.archive-fed', groupState.memberStates.filter(({ group }) => group?.isFedFromArchive)],
    ['layout.archivers', namesOf('isArchiver')],
    ['layout.subscribers', namesOf('isSubscriber')],
  ] as const
  return [
    ...layouts.flatMap(([key, members]) => (members.length > 0 ? [membersMessage(key, members)] : [])),
    ...engineLayouts(groupState),
  ]
}
