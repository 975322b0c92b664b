---
image_project_dir: .
image_bases: {}
# Change it to rebuild the base images from the latest packages. This also rebuilds the images that use them.
image_base_generation: "1"
image_record_dir: ""
image_tagged: []
image_lock_file: images.lock.yml
image_refresh: []
image_signer: {}
image_uncommitted: unsigned
image_order_dir: ""
image_built_dir: ""
