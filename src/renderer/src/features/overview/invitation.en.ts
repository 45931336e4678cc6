export default {
  invitation: {
    title: 'Attach your own cluster',
    text: 'Paste the address of one member. Quorate detects the engine and discovers the other members; monitoring is read-only. Until then, you can explore the cluster below.',
    engines: 'Supported engines',
    guide: 'Guide: the first ten minutes',
    dismiss: 'Dismiss this invitation',
  },
}
