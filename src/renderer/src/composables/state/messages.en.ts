export default {
  state: {
    plurals: { follower: 'Followers', standby: 'Standbys', replica: 'Replicas', watcher: 'Watchers' },
    members: { up: 'up', down: 'down', unknown: 'not observed', stopped: 'stopped' },
    count: '{n} {what}',
    comma: ', ',
    none: 'None',
    others: 'Other members',
    since: 'since {when}',
    index: 'Index',
    tolerates: 'Tolerates',
    failures: '{n} failure | {n} failures',
    atLeast: 'at least {n} failure | at least {n} failures',
    connect: 'Connect',
    silenced: 'Silenced',
    protected: 'Protected',
    entries: '{amount} entry | {amount} entries',
  },
}
