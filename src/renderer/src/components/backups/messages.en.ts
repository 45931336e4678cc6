export default {
  backups: {
    title: 'Backups',
    newest: 'Newest backup',
    newestIn: 'Newest in {name}',
    recoverable: 'Recoverable until',
    restore: 'Last tested restore',
    none: 'None known',
    overdue: 'Overdue',
    noSource: 'No source is set, so backup alerts will not fire',
    job: 'A job that reports its backups',
    setSource: 'Set source',
    removal:
      'Quorate will stop monitoring these backups, and no alert will fire when one is overdue. The backups are not deleted.',
    recordRestore: 'Record a restore test',
    recordRestoreText: 'Confirm that you have just restored a backup of this cluster, and checked its data.',
  },
}
