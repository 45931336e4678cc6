export default {
  open: 'Waiting for you', settled: 'Settled', filter: 'Keys that begin with', more: 'There are more. Type the beginning of a key to find them.',
  none: 'No conflicts', noneSuch: 'No conflict of such a key', noneHint: 'A conflict comes of two writes of one key, of which neither has seen the other. Counters and sets never conflict.',
  unavailable: 'The conflicts cannot be read', stale: 'What is shown may be out of date', unheard: 'No answer from {names}: there may be other conflicts.',
  verdicts: {
    open: '{versions} versions, on {names}', joined: '{versions} versions were merged at {name}', 'higher-name': '{name} won: the stamps are equal, and its name is the higher',
    'later-stamp': '{name} won: the higher stamp, written {span} later', 'against-clocks': '{name} won: the higher stamp, though written {span} earlier by the clocks',
  },
  storyNote: 'who wrote what, each by its own clock', moment: 'Open the moment', met: 'met at {at}', deleted: 'deleted', empty: 'empty', kept: 'kept',
  whyWon: 'What won, and why', whyOpen: 'Why no value wins', whyOpenNote: 'none of these writes replaced another, and this cluster keeps siblings',
  columns: { version: 'Version', value: 'Value', written: 'Written', member: 'At', client: 'By client', stamp: 'Stamp' },
  merge: 'Merge them into one value', mergeNote: 'replaces exactly the versions above; any other stays beside it', keep: 'Keep version {number}', newValue: 'Write a new value',
  write: 'Merge', written: 'The versions of {key} were merged', unconfirmed: 'The merge was not confirmed',
  news: 'Another version has come, and was added above. Merging replaces it too.', seen: 'I have seen it', moreSiblings: 'Further siblings are too large to be shown with these. They stay, and can be merged next.',
  then: 'Conflicts at this moment', thenNote: 'Values are not recorded. Go back to live to see and merge them.', which: 'Keys (versions)',
  keys: { next: 'Next conflict', previous: 'Previous conflict' },
}
