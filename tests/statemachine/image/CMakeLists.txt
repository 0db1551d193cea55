# SPDX-License-Identifier: Apache-2.0
kz_test(test_image test_image.c LINKS kz_image)
kz_test(test_image_queue test_image_queue.c LINKS kz_containers)
