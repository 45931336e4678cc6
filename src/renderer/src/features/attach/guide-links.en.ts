export default { attach: { guide: { attach: 'Guide to attaching', privileges: 'Required privileges' } } }
