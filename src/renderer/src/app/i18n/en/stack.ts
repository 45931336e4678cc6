export default {
  canary: {
    menu: 'Canary…', title: 'Canary of {name}', text: 'Every 5 s Quorate writes {target} on the leader, and the summary says whether that was confirmed. Nothing else is written.',
    user: 'User', userHint: 'A login of its own, which may write only that. Leave it empty if the engine asks for none.', password: 'Password',
    on: 'Switch on', again: 'Use this login', off: 'Switch off', isOn: 'The canary is on.', inMemory: 'Its password is held in memory until Quorate ends.',
  },
  depends: {
    menu: 'Depends on…', title: 'What does {name} depend on?', label: 'Cluster', none: 'No other cluster', save: 'Save',
    text: 'Name the cluster that holds its leader lock. The margin is then the weaker of the two, and one cause makes one incident.',
    on: 'Depends on', suggested: 'It keeps its lock in {name}.', accept: 'Count that in the margin', failed: 'The dependency was not saved',
  },
  clientAddress: { title: 'Address for applications', leader: 'Applications reach {name} at' },
}
