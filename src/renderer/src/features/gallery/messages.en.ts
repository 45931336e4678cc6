export default { gallery: { title: 'Gallery' } }
