export default {
  shell: { tabs: { readiness: 'Readiness' } },
  readiness: {
    findings: 'Findings',
    counts: '{open} open · {passed} passed · {unchecked} not checked',
    check: 'Check now',
    none: 'No findings',
    noLimit: 'No limit is near.',
    unchecked: 'Not checked',
    needsHistory: '{n} forecast needs more history. | {n} forecasts need more history.',
    severities: { lost: 'Critical', risk: 'Warning', neutral: 'Note' },
    areas: {
      capacity: 'Capacity',
      certificate: 'Certificates',
      'catches-up': 'Replication',
      'election-timeout': 'Election timeout',
      leader: 'Leader',
      spread: 'Shards',
    },
    fixes: {
      certificate: 'Renew the certificate, and make the member load it.',
      'catches-up': 'Check the disk and network of the replica, or lower the write rate.',
    },
    plan: 'Plan it…',
    rebalance: 'Rebalance automatically',
  },
}
