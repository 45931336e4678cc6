import { EVEN_ALREADY, THREE_PHASE_WARNING } from '../../../../../contract/shards'

export default {
  shards: {
    group: 'Group {group}', slots: '{n} slot | {n} slots', shape: '{n} group on {nodes} nodes | {n} groups on {nodes} nodes',
    none: 'No table of slots is known at this moment', noneHint: 'Only a cluster that was created with shards has one, and one of its members has to answer.',
    elected: 'Config leader', roles: 'Roles and terms are those of the configuration group. The page Shards shows the other groups.',
    rolesInBrief: 'Roles in the configuration group',
    create: {
      nodes: 'Nodes', shards: 'Shards', counts: 'None | 1 group | {n} groups', noneHint: 'One group holds all keys. It cannot get more groups later.', hint: 'Groups of three members share the keys. You can add groups later.',
      tolerance: 'Each group tolerates the loss of 1', commit: 'Commit', commits: { 'two-phase': 'Two-phase', 'three-phase': 'Three-phase' }, warning: THREE_PHASE_WARNING as string,
    },
    ring: {
      title: 'The ring', note: 'a lane for each group', where: 'Where is this key?', rest: 'rest', slot: 'slot {slot}', lives: 'lives in group {group}', inGroups: 'in {n} group | in {n} groups',
      owned: 'Group {group} owns {n} slots.', unreachable: 'Neither read nor written until the group has a leader again.', moves: 'It is moving to group {group}.', willMove: 'It will move to group {group}.',
      legend: { owns: 'owns the slots', moves: 'moves now', comes: 'will move', stopped: 'takes no writes' },
    },
    stopped: {
      title: 'Group {groups} has lost its majority. | Groups {groups} have lost their majority.', configuration: 'The configuration group has lost its majority.', start: 'Start {names}',
      text: '{names} does not answer. With a majority, all that waits goes on by itself. | {names} do not answer. With a majority, all that waits goes on by itself.',
      damaged: '{names} is damaged and cannot start. If too few others come back, recover the cluster under Options in the Lab. | {names} are damaged and cannot start. If too few others come back, recover the cluster under Options in the Lab.',
    },
    table: {
      note: 'the bound is 10 % above the mean', add: 'Add a group…', balance: 'Balance…', move: 'Move…', moveHere: 'Move slots here…', remove: 'Remove…', consensus: 'Show its consensus', actions: 'Actions for group {group}',
      group: 'Group', slots: 'Slots', bound: 'at most {n}', keys: 'Keys', size: 'Size', writes: 'Writes /s', short: '{n} short', configuration: 'Config', keeps: 'keeps the table and the locks',
      coming: 'is to be a member', learner: 'follows without a vote',
      states: { going: '{name} leads', lost: '{answering} of {voters} answers | {answering} of {voters} answer', leaderless: 'no leader', starting: 'starts', stopped: 'stopped', unknown: 'not known', empty: 'new', ending: 'ends' },
    },
    members: {
      transfer: 'This changes the leader of the configuration group only.', remove: 'Other nodes take its place in its groups first.',
      asking: 'The members are being asked what would be lost.', emptied: 'No member of group {group} is left: all keys of its {n} slots are lost.', halfDone: 'Transaction {id} may be half done. Check these keys afterwards: {keys}.', more: 'More transactions may be half done than the members name.',
    },
    move: { title: 'Move slots', hint: 'Slots go from 0 to 1023. Write them as 0-41,300.', wrong: 'These are not slots.', to: 'To', show: 'Show the plan' },
    plan: {
      even: EVEN_ALREADY as string,
      titles: { add: 'Plan: add a group', remove: 'Plan: remove group {group}', move: 'Plan: move slots to group {to}', balance: 'Plan: balance', continue: 'Plan: continue', undo: 'Plan: undo' },
      note: 'nothing has changed yet', start: 'Start', discard: 'Discard', slots: 'No slot moves | {n} slot moves | {n} slots move', cost: 'About {bytes} to copy, in about {time}. Clients write on.', unknown: 'Their size is not known.',
      added: 'Group {group} starts on {names}.', removed: 'Group {group} ends once it has no slots.', replicas: 'Group {group} changes its members from {from} to {to}.', leader: '{name} will lead group {group}.',
    },
    moves: {
      titles: { create: 'Members change', add: 'Group {group} joins', remove: 'Group {group} leaves', move: 'Slots move', balance: 'Balance', undo: 'Undo' },
      note: 'clients write on', last: 'the last change', running: 'Under way', left: '{time} left', done: 'Done', stopped: 'Stopped', waits: 'Waits for {what}', moved: '{moved} of {all} slots have moved.',
      leg: '{n} from {from} to {to}', states: { done: 'moved', moving: '{share}', waiting: 'to come', stuck: 'waits', 'taken-back': 'taken back' },
      ending: 'Group {group} ends once it has a leader, and its transactions and sagas have ended.',
      felt: 'In {span} of load, the slowest request took {time}. No write failed. | In {span} of load, the slowest request took {time}. {failed} write failed or got no answer. | In {span} of load, the slowest request took {time}. {failed} writes failed or got no answer.',
      feltNothing: 'In {span} of load, no request was answered.',
      groupsLeft: 'Members or leaders have yet to change in: {groups}.', cancelHint: 'Cancel ends it here: slots that have moved stay, and Undo brings them back.', undo: 'Undo…', continue: 'Continue…',
    },
  },
  transactions: {
    unknown: 'Not known: no member has answered lately.',
    doubt: {
      title: 'In doubt', note: 'agreed to, outcome not known, and nobody may guess', none: 'Nothing is in doubt.', last: 'The last one waited {time}.', unheard: 'The groups that answer have nothing in doubt. Not heard: {groups}.',
      columns: { id: 'Id', since: 'Since', keys: 'Keys it locks', yes: 'Said yes', waits: 'Waits for' }, groups: 'group {groups} | groups {groups}', decides: 'group {group}, which decides', more: 'At least {n} more are in doubt.',
    },
    drawing: {
      summary: 'Groups that said yes and hold keys: {holders}. They wait for group {group}.', decides: 'decides', saidYes: 'said yes', takesPart: 'takes part', begin: 'begin', prepare: 'prepare', yes: 'yes', waits: 'waits for the outcome', now: 'now',
      cannotDecide: 'no quorum: it can neither decide nor answer', cannotTell: 'a group without a quorum cannot take the outcome', undecided: 'no outcome has been told yet', holdsNone: 'tells of no keys that it holds',
      locked: '{key} is locked until the outcome is known | {key} and {more} more are locked until the outcome is known',
    },
    saga: {
      title: 'Sagas', note: 'unfinished ones, and the last that ended', none: 'No saga has run lately.', keeper: 'Group {group} keeps its log', others: 'What others see', step: 'Step {n}', inGroup: 'in group {group}',
      more: 'Not listed: {unfinished} unfinished, {finished} that ended lately.',
      hint: 'Undoing never gives up. A step that did not answer is asked again until its outcome is known, and only then undone.',
      states: { running: 'runs', 'turning-back': 'turns back', done: 'done', undone: 'undone' },
      steps: { waiting: 'Not begun.', doing: 'Being done.', done: 'Done.', undoing: 'Being undone.', undone: 'Undone.', toUndo: 'Done, and yet to be undone.', never: 'Never begun.' },
      waits: { doing: 'Being done: waits for {what}.', undoing: 'Being undone: waits for {what}.' },
      failed: { mismatch: 'Failed: a key did not hold what was expected.', 'limit-reached': 'Failed: a limit was reached.' },
      seen: { waiting: 'nothing', doing: 'maybe its writes', done: 'its writes', failed: 'nothing', undoing: 'maybe still its writes', undone: 'its writes, until the undo' },
    },
    run: {
      title: 'Run', kind: 'What to run', kinds: { transaction: 'Transaction', saga: 'Saga' }, example: 'Example', text: 'The request, as JSON', run: 'Run', read: 'Read before the writes:',
      examples: { accounts: 'Open two accounts', transfer: 'Ann pays Ben', trip: 'Book a trip', turnsBack: 'A trip that turns back' },
      outcomes: {
        transaction: {
          done: 'Committed in group {groups}. | Committed in groups {groups}, all together.', mismatch: 'Not done: {key} does not hold what was expected.', 'limit-reached': 'Not done: {key} has reached a limit.',
          locked: 'Not done: transaction {id} holds one of the keys.', unknown: 'The outcome is not known: it may still commit. {id}',
        },
        saga: { done: 'All steps are done ({id}).', undone: 'The saga turned back, and all steps are undone ({id}).', running: 'The saga goes on without this window ({id}).', unknown: 'It is not known whether the saga has begun. {id}' },
      },
    },
  },
}
